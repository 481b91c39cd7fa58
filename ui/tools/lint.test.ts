// Which files scripts/lint selects, in a small tree of the test's own.

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";

const FILES = {
  "scripts/lint": readFileSync(new URL("../../scripts/lint", import.meta.url), "utf8"),
  ".config/lint-exempt.txt": "# A comment\nscripts/lint\nui/old.ts\n",
  ".gitignore": "target/\n",
  ".ci/job": "#!/bin/sh\n",
  LICENSE: "Not a script\n",
  "scripts/report": "#!/usr/bin/env python3\n",
  "target/ignored.js": "",
  "tests/peer.py": "",
  "ui/New part.svelte": "",
  "ui/new.test.ts": "",
  "ui/old.ts": "",
  "ui/src/bindings/Generated.ts": "",
};
const SELECTED = [
  "python scripts/report",
  "python-test tests/peer.py",
  "shell .ci/job",
  "web ui/New part.svelte",
  "web ui/new.test.ts",
];
// In a git hook, GIT_DIR and GIT_INDEX_FILE would point git at the real repository.
const env = { PATH: process.env["PATH"] };

let root: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "sealpost-lint-"));
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
});

afterEach(() => rmSync(root, { recursive: true }));

function list() {
  const { status, stdout, stderr } = spawnSync("bash", ["scripts/lint", "--list"], {
    cwd: root,
    env,
    encoding: "utf8",
  });
  return { status, stderr, files: stdout.trim().split("\n").sort() };
}

it("selects new files in a source archive", () => {
  expect(list()).toEqual({ status: 0, stderr: "", files: SELECTED });
});

it("selects tracked and untracked new files in a repository without history", () => {
  execFileSync("git", ["init", "--quiet"], { cwd: root, env, stdio: "ignore" });
  execFileSync("git", ["add", "ui"], { cwd: root, env });
  expect(list()).toEqual({ status: 0, stderr: "", files: SELECTED });
});

it("fails when an exempt file no longer exists", () => {
  rmSync(join(root, "ui/old.ts"));
  expect(list()).toMatchObject({ status: 1, stderr: expect.stringContaining("ui/old.ts no longer exists") });
});

it("fails for TypeScript that the type check doesn't cover", () => {
  writeFileSync(join(root, "scripts/stray.ts"), "");
  expect(list()).toMatchObject({ status: 1, stderr: expect.stringContaining("scripts/stray.ts is outside ui/") });
});
