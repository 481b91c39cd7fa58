// Saving and sharing. Chromium on Linux has no share sheet, so the test provides one.

import { expect, it } from "vitest";
import { itFull } from "../../tests/tier";
import { Talk } from "./conversation_scene";
import { useScenes } from "./files_scene";
import { holds } from "./looks";

const open = useScenes();
const IPHONE = { userAgent: "Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) Safari/604.1" };

interface Sheet {
  /** The name, type and size of each file, for each time that it opened. */
  shared: string[][];
  /** The name of the exception with which it fails. */
  error: string | null;
}

/** Unless `isFast`, a tap has expired by the end of any download. */
async function provideSheet({ page }: Talk, isFast: boolean): Promise<Sheet> {
  const sheet: Sheet = { shared: [], error: null };
  const show = (files: string[]): string | null => {
    if (sheet.error === null) sheet.shared.push(files);
    return sheet.error;
  };
  await page.exposeFunction("showSheet", show);
  await page.evaluate((isFast) => {
    const activation = { isActive: isFast };
    addEventListener("click", () => (activation.isActive = true), { capture: true });
    addEventListener("click", () => (activation.isActive = isFast));
    const share = async ({ files = [] }: ShareData): Promise<void> => {
      const showSheet = Reflect.get(window, "showSheet") as (files: string[]) => Promise<string | null>;
      const described = files.map(({ name, type, size }) => `${name} ${type} ${size}`);
      const error = activation.isActive ? await showSheet(described) : "NotAllowedError";
      if (error !== null) throw new DOMException("", error);
    };
    Object.defineProperty(navigator, "userActivation", { value: activation });
    Object.assign(navigator, { share, canShare: () => true });
  }, isFast);
  return sheet;
}

function watchDownloads({ page }: Talk): string[] {
  const names: string[] = [];
  page.on("download", (download) => names.push(download.suggestedFilename()));
  return names;
}

it("saves an album on an iPhone through the share sheet, with a second tap after a slow download", async () => {
  const talk = new Talk(await open(IPHONE));
  const { page, scene } = talk;
  const [sheet, downloads] = [await provideSheet(talk, false), watchDownloads(talk)];
  await talk.post(...(await scene.photos(3)));
  await page.getByTestId("album-save").tap();
  await scene.sees("export-note", "Ready");
  await holds(page, "export");
  await page.getByTestId("export-go").tap();
  await page.getByTestId("export").waitFor({ state: "detached" });
  const expected = talk.messages.map(({ text, files }) => `${text} image/jpeg ${files?.contentBytes}`);
  expect([sheet.shared, downloads]).toEqual([[expected], []]);
});

itFull("shares ten photos at a time on Android, and saves them all as downloads", async () => {
  const talk = new Talk(await open());
  const { page, scene } = talk;
  const [sheet, downloads] = [await provideSheet(talk, true), watchDownloads(talk)];
  await talk.post(...(await scene.photos(12)));
  await page.getByTestId("album-share").tap();
  await scene.sees("export-note", "10 of 12 done");
  await page.getByTestId("export-go").tap();
  await expect.poll(() => sheet.shared.map(({ length }) => length)).toEqual([10, 2]);
  await page.getByTestId("album-save").tap();
  await expect.poll(() => new Set(downloads)).toEqual(new Set(talk.messages.map(({ text }) => text)));
});

it("ends quietly if the sheet is cancelled, and offers a download if it refuses", async () => {
  const talk = new Talk(await open());
  const { page, scene } = talk;
  const sheet = await provideSheet(talk, true);
  await talk.post(...(await scene.photos(1)));
  sheet.error = "AbortError";
  await page.getByTestId("file-share").tap();
  await page.getByTestId("export").waitFor({ state: "detached" });
  await holds(page, "photo");
  sheet.error = "NotAllowedError";
  await page.getByTestId("file-share").tap();
  await page.getByTestId("export-go").tap();
  await scene.sees("export-note", "refused");
  expect((await scene.saved(() => page.getByTestId("export-download").tap()))[0]).toBe("IMG_1.jpg");
});

it("starts no download from an iPhone's home screen unasked, and closes with the message", async () => {
  const talk = new Talk(await open(IPHONE));
  const { page, scene } = talk;
  const downloads = watchDownloads(talk);
  await page.evaluate(() => void Object.assign(navigator, { standalone: true }));
  await talk.post(...(await scene.photos(1)));
  await page.getByTestId("file-open").tap();
  await scene.sees("viewer-hint", "press and hold");
  await page.getByTestId("viewer-save").tap();
  await scene.sees("export-note", "a download may fail");
  await holds(page, "export-home-screen");
  await talk.revise(1);
  await expect.poll(() => talk.traces("IMG_1")).toEqual([]);
  expect(downloads).toEqual([]);
});

itFull("saves all files of a message with one tap each in Safari without HTTPS", async () => {
  const scene = await open(IPHONE);
  const entries = ["a.txt", "b.html"].map((name) => ({ name, content: Buffer.from(name) }));
  await scene.post(scene.computer.offer(entries));
  await scene.page.getByTestId("file-browse").tap();
  await scene.page.getByTestId("listing-save").tap();
  for (const { name, content } of entries)
    expect(await scene.saved(() => scene.page.getByTestId("export-download").tap())).toEqual([name, content]);
});
