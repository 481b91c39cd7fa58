// What an avatar shows, in the window and on the phone page.

const TINTS = 6;

/**
 * The number of the `--seal-` colour for `key`. A group's key is its name, because its id differs
 * from device to device.
 */
export function avatarTint(key: string): number {
  return [...key].reduce((sum, character) => (sum * 31 + character.charCodeAt(0)) % 9973, 7) % TINTS;
}

export function avatarLetter(name: string): string {
  return [...name.trim()][0]?.toUpperCase() ?? "•";
}
