/** The file operations that the log needs. The simulator has a disk of its own. */
import {
  closeSync,
  constants as flags,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  rmSync,
} from "node:fs";
import { readAt, suffixesOf, syncDirectoryOf, writeAll } from "./files.ts";

export interface DiskFile {
  readonly size: number;
  /** Returns fewer bytes where the file ends. */
  read(position: number, length: number): Uint8Array;
  write(position: number, bytes: Uint8Array): void;
  truncate(size: number): void;
  sync(): void;
}

export interface Disk {
  /** For each file whose path starts with `prefix`, the rest of its name. */
  suffixesOf(prefix: string): string[];
  /** "create" makes the file if it is missing, and keeps what it holds. */
  withFile<Result>(path: string, mode: FileMode, use: (file: DiskFile) => Result): Result;
  remove(path: string): void;
  /** Makes the creation or removal of files beside `path` durable. */
  syncDirectoryOf(path: string): void;
}

const FLAGS = { read: flags.O_RDONLY, write: flags.O_RDWR, create: flags.O_RDWR | flags.O_CREAT };
export type FileMode = keyof typeof FLAGS;

export const systemDisk: Disk = {
  suffixesOf,
  syncDirectoryOf,
  remove: (path) => rmSync(path, { force: true }),
  withFile(path, mode, use) {
    const fd = openSync(path, FLAGS[mode], 0o600);
    try {
      return use({
        get size() {
          return fstatSync(fd).size;
        },
        read: (position, length) => readAt(fd, position, length),
        write: (position, bytes) => writeAll(fd, bytes, position),
        truncate: (size) => ftruncateSync(fd, size),
        sync: () => fsyncSync(fd),
      });
    } finally {
      closeSync(fd);
    }
  },
};
