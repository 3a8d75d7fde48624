import { sha256 } from "@noble/hashes/sha2.js";
import { LIMITS, type ParleyClient, ParleyError } from "@parley/client/browser";
import { afterEach, expect, test, vi } from "vitest";
import type { ArrivedFile, ArrivedStore } from "./arrived.ts";
import { followNetwork } from "./network.ts";
import { DRAFT_FILES_MAX, Uploads } from "./uploads.ts";

interface Asked {
  readonly clientFileId: string;
  readonly offset: number;
  readonly data: Uint8Array;
  readonly sha256: Uint8Array;
}

/** A server of an earlier release. It accepts uploads unless `refuse` says otherwise. */
function server(refuse: () => ParleyError | undefined = () => undefined) {
  const asked: Asked[] = [];
  const call = async (name: string, fields: Asked) => {
    if (name === "beginUpload") throw new ParleyError("UNKNOWN_OPERATION", "not in this release");
    asked.push(fields);
    const refusal = refuse();
    if (refusal !== undefined) throw refusal;
    return { received: fields.offset + fields.data.length };
  };
  const kept = new Map<string, ArrivedFile>();
  const listeners: (() => void)[] = [];
  const store: ArrivedStore = {
    load: () => [...kept.values()].sort((one, other) => one.atMs - other.atMs),
    add: (file) => kept.set(file.clientFileId, file),
    remove: (id) => kept.delete(id),
    setPending: vi.fn(),
    watch(listener) {
      listeners.push(listener);
      return () => {};
    },
  };
  const tellTabs = () => {
    for (const listener of listeners) listener();
  };
  const takenBack: string[] = [];
  const texts = {
    keep() {},
    forget() {},
    takeBack: (_: string, text: { body: string }) => takenBack.push(text.body),
  };
  /** As a page that is loaded now sees them. */
  const load = () => new Uploads({ call } as unknown as ParleyClient, store, texts);
  return { asked, store, load, takenBack, tellTabs, uploads: load() };
}

const bytes = Uint8Array.from({ length: LIMITS.fileChunkBytesMax + 9 }, (_, at) => at & 0xff);
const settled = (uploads: Uploads) =>
  vi.waitFor(() => {
    const isSettled = uploads.getSnapshot().every(({ file, failure }) => file ?? failure);
    if (!isSettled) throw new Error("still on the way");
  }, 20_000);

afterEach(() => vi.unstubAllGlobals());

test("each goes at once, in pieces, under an id of its own; without crypto.randomUUID, as over plain HTTP", async () => {
  vi.stubGlobal("crypto", { getRandomValues: crypto.getRandomValues.bind(crypto) });
  const { asked, uploads } = server();
  uploads.add([new File([bytes], "a.bin"), new File(["b"], "b.txt")]);
  await settled(uploads);
  const [first, second] = uploads.getSnapshot();
  expect(first).toMatchObject({ name: "a.bin", size: bytes.length, done: bytes.length });
  expect(second?.file).toMatchObject({ name: "b.txt", size: 1 });
  expect(first?.id).not.toBe(second?.id);
  const ofFirst = asked.filter(({ clientFileId }) => clientFileId === first?.id);
  expect(Buffer.concat(ofFirst.map(({ data }) => data)).equals(bytes)).toBe(true);
  expect(ofFirst[0]?.sha256).toEqual(sha256(bytes));
  uploads.clear([first?.file, second?.file].filter((file) => file !== undefined));
  expect(uploads.getSnapshot()).toEqual([]);
});

test("a photo goes without its camera data", async () => {
  const { asked, uploads } = server();
  const latin1 = (text: string) => new Uint8Array(Buffer.from(text, "latin1"));
  uploads.add([new File([latin1("\xff\xd8\xff\xe1\0\x0cExif\0\0home\xff\xd9")], "photo.jpg")]);
  await settled(uploads);
  expect(asked.map(({ data }) => data)).toEqual([latin1("\xff\xd8\xff\xd9")]);
  expect(uploads.getSnapshot()).toMatchObject([{ size: 4, done: 4 }]);
});

test("a failed upload goes again when the connection is back, but not after signing out", async () => {
  vi.stubGlobal("addEventListener", () => {});
  const online = { state: { phase: "online", hasQuorum: true }, onState: () => () => {} };
  const comeBack = () => followNetwork(online as unknown as ParleyClient)();
  const { uploads } = server(() => new ParleyError("LIMIT_REACHED", "no room"));
  uploads.add([new File(["a"], "a.txt")]);
  await settled(uploads);
  comeBack();
  expect(uploads.getSnapshot()[0]?.failure).toBeUndefined();
  await settled(uploads);
  uploads.close();
  comeBack();
  expect(uploads.getSnapshot()[0]?.failure).toBeDefined();
});

test("what was refused says so, and goes again on demand", async () => {
  let isFull = true;
  const { uploads } = server(() =>
    isFull ? new ParleyError("LIMIT_REACHED", "no room") : undefined,
  );
  uploads.add([new File(["a"], "a.txt")]);
  await settled(uploads);
  const [upload] = uploads.getSnapshot();
  expect(upload?.failure).toMatchObject({ reason: "LIMIT_REACHED" });
  isFull = false;
  uploads.retry(upload?.id ?? "");
  expect(uploads.getSnapshot()[0]?.failure).toBeUndefined();
  await settled(uploads);
  expect(uploads.getSnapshot()[0]?.file).toMatchObject({ name: "a.txt" });
});

test("no more than a draft has room for, and none that is too large or empty", async () => {
  const { asked, uploads } = server();
  const many = Array.from({ length: DRAFT_FILES_MAX + 1 }, () => new File(["a"], "a"));
  expect(() => uploads.add(many)).toThrow("too many files");
  expect(uploads.getSnapshot()).toEqual([]);
  uploads.add([new File([new Uint8Array(LIMITS.fileBytesMax + 1)], "film"), new File([], "empty")]);
  await settled(uploads);
  expect(uploads.getSnapshot().map(({ failure }) => (failure as ParleyError).reason)).toEqual([
    "TOO_LARGE",
    "INVALID_ARGUMENT",
  ]);
  expect(asked).toEqual([]);
});

test("what has arrived outlives the page; what is on its way would be lost with it, and what was sent or left out is gone", async () => {
  const { load, uploads } = server(() => undefined);
  uploads.add([new File(["a"], "a.txt"), new File([new Uint8Array(0)], "empty")]);
  expect(uploads.isUnderWay).toBe(true);
  await settled(uploads);
  const again = load();
  expect(again.getSnapshot()).toMatchObject([
    { name: "a.txt", size: 1, done: 1, failure: undefined },
  ]);
  expect(again.isUnderWay).toBe(false);
  const [file] = again.getSnapshot();
  again.add([new File(["b"], "b.txt")]);
  await settled(again);
  again.clear(file?.file === undefined ? [] : [file.file]);
  expect(load().getSnapshot()).toMatchObject([{ name: "b.txt" }]);
  again.remove(again.getSnapshot()[0]?.id ?? "");
  expect(load().getSnapshot()).toEqual([]);
});

test("what another tab adds or removes follows, and takes no place of what was chosen here", async () => {
  const { load, tellTabs, uploads } = server();
  const other = load();
  other.add([new File(["a"], "theirs 1"), new File(["a"], "theirs 2")]);
  await settled(other);
  const chosen = Array.from(
    { length: DRAFT_FILES_MAX - 1 },
    (_, at) => new File(["a"], `mine ${at}`),
  );
  uploads.add(chosen);
  const names = () => uploads.getSnapshot().map(({ name }) => name);
  tellTabs();
  expect(names()).toHaveLength(DRAFT_FILES_MAX);
  expect(names()).toEqual(expect.arrayContaining(["theirs 1", ...chosen.map(({ name }) => name)]));
  other.drop();
  tellTabs();
  expect(names()).toEqual(chosen.map(({ name }) => name));
  uploads.drop();
});

test("files go in messages of eight, and the rest returns to the draft if one is refused", async () => {
  const { asked, uploads } = server();
  uploads.add(Array.from({ length: 20 }, (_, at) => new File(["a"], `${at}`)));
  const ready = () => uploads.of().flatMap(({ file }) => file?.name ?? []);
  await expect.poll(ready).toHaveLength(8);
  expect(asked).toHaveLength(8);
  const posted: string[] = [];
  uploads.send({ body: "holiday" }, async (files, isFirst) => {
    posted.push(`${isFirst} ${files.map(({ name }) => name)}`);
    return { committed: isFirst ? Promise.resolve() : Promise.reject(new Error("refused")) };
  });
  expect(uploads.of()).toEqual([]);
  await expect.poll(ready).toEqual(["16", "17", "18", "19"]);
  expect(posted).toEqual(["true 0,1,2,3,4,5,6,7", "false 8,9,10,11,12,13,14,15"]);
  expect(uploads.waiting).toEqual([]);
});

test("waiting messages keep their own files and their order, and one that can't be stored returns", async () => {
  const { uploads, takenBack } = server();
  const posted: string[] = [];
  for (const text of ["first", "lost", "last"]) {
    uploads.add([new File(["a"], `${text}.txt`)]);
    uploads.send({ body: text }, async (files) => {
      if (text === "lost") throw new Error("the storage is full");
      posted.push(`${text} ${files.map(({ name }) => name)}`);
      return { committed: Promise.resolve() };
    });
  }
  await expect.poll(() => posted).toEqual(["first first.txt", "last last.txt"]);
  expect([takenBack, uploads.of().map(({ name }) => name)]).toEqual([["lost"], ["lost.txt"]]);
});

test("a file that has expired stays in the draft, and says so", () => {
  const { uploads } = server();
  uploads.restore([{ clientFileId: "a", name: "a.pdf", size: 1, atMs: 1 }]);
  expect(uploads.of()).toMatchObject([{ failure: { reason: "FILE_NOT_FOUND" } }]);
});

test("the files of a waiting message are marked as sent, until another page takes them back", () => {
  const { uploads, store, load } = server();
  uploads.restore([{ clientFileId: "a", name: "a.pdf", size: 1, atMs: Date.now() }]);
  uploads.send({ body: "" }, () => new Promise(() => {}));
  expect(store.load()).toMatchObject([{ isSent: true }]);
  load();
  expect(store.load()).toMatchObject([{ isSent: false }]);
});

test("the draft notes unfinished uploads for as long as some tab has them", async () => {
  const { store, load, tellTabs, uploads } = server();
  uploads.add([new File(["a"], "a.txt")]);
  expect(store.setPending).toHaveBeenLastCalledWith(true);
  load();
  expect(store.setPending).toHaveBeenLastCalledWith(false);
  tellTabs();
  expect(store.setPending).toHaveBeenLastCalledWith(true);
  await settled(uploads);
  expect(store.setPending).toHaveBeenLastCalledWith(false);
});
