import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { MessageIn } from "../bindings";
import type { Api } from "../api";
import { SharpImages } from "./sharp_images";

const UNREADABLE = 13;

function start() {
  const [decoded, shown]: [number[], string[]] = [[], []];
  const inlineImage = ({ position }: MessageIn) => {
    decoded.push(position);
    return position === UNREADABLE ? Promise.reject(new Error()) : Promise.resolve({ src: `image ${position}` });
  };
  const images = new SharpImages({ inlineImage } as unknown as Api);
  const load = (position: number) =>
    images.load(`${position}`, { group: "a", position }, 100, (src) => shown.push(src));
  return { images, load, decoded, shown };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe("sharp images", () => {
  it("skip one that is scrolled past, and go on after one that can't be decoded", async () => {
    const { load, decoded, shown } = start();
    const [stop] = [1, UNREADABLE, 2].map(load);
    stop?.();
    await vi.runAllTimersAsync();
    expect([decoded, shown]).toEqual([[UNREADABLE, 2], ["image 2"]]);
  });

  it("are remembered up to a bound, and until they are cleared", async () => {
    const { images, load, decoded } = start();
    const decodes = async (...positions: number[]): Promise<number[]> => {
      positions.forEach(load);
      await vi.runAllTimersAsync();
      return decoded.splice(0);
    };
    await decodes(...Array.from({ length: 100 }, (_, index) => 100 + index));
    expect(await decodes(199, 100)).toEqual([100]);
    images.clear();
    expect(await decodes(199)).toEqual([199]);
  });
});
