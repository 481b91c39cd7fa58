import { describe, expect, it } from "vitest";
import { Turns } from "./turns";

describe("turns", () => {
  it("go to a few jobs at once, in order, and are passed on by one that fails", async () => {
    const turns = new Turns(2);
    const ends = new Map<number, (error?: Error) => void>();
    const work = (job: number) => () =>
      new Promise<void>((resolve, reject) => ends.set(job, (error) => (error ? reject(error) : resolve())));
    const jobs = [0, 1, 2, 3].map((job) => turns.take(work(job)));
    expect([...ends.keys()]).toEqual([0, 1]);
    ends.get(1)?.(new Error("cut off"));
    await expect(jobs[1]).rejects.toThrow("cut off");
    await expect.poll(() => [...ends.keys()]).toEqual([0, 1, 2]);
    ends.get(0)?.();
    await expect.poll(() => [...ends.keys()]).toEqual([0, 1, 2, 3]);
    for (const job of [2, 3]) ends.get(job)?.();
    await Promise.allSettled(jobs);
    for (const job of [4, 5, 6]) void turns.take(work(job));
    expect([...ends.keys()].slice(4)).toEqual([4, 5]);
  });
});
