/** Why a write is no step of the stories. Its sample names the reason. */
export type Exemption =
  /** Other steps or the tries call it. */
  | "calledByOthers"
  /** It changes only what the caller's own account shows or prefers. */
  | "ownPreference"
  /** It writes content under the rules of a send, or opens a conversation as `openDirect` does. */
  | "content"
  /** It is a setting that lets nobody in, or only into public rooms. */
  | "setting"
  /** It only takes a way in away, or makes it harder. */
  | "closesAccess"
  /** It needs a code from the factor that it removes; see second-factor.test.ts. */
  | "needsCode"
  /** It gives content to a sign-in, and ends with that. */
  | "endsWithSignIn"
  /** Only the owner, who is trusted, may call it. */
  | "ownerOnly"
  /** It decides what is erased, which packages/node/src/retention-job.test.ts checks (P15). */
  | "erasure";
