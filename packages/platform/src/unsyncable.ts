// Some shares can't sync a folder, and Windows never can. Nor can a user who may only write there.
import { codeOf } from "./errors.ts";

const UNSYNCABLE = ["EINVAL", "ENOTSUP", "ENOSYS", "EBADF", "EISDIR", "EPERM", "EACCES"];

/** For what a folder's sync threw. Throws it again if the sync was possible, and failed. */
export function ignoreIfUnsyncable(cause: unknown): void {
  if (!UNSYNCABLE.includes(codeOf(cause))) throw cause;
}
