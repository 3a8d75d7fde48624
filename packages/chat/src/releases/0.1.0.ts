// Release 0.1.0 numbered its commands by the step of development that brought them. A state has
// none of the versions from 2 to 18: it goes from the first straight to that of the release.
import type {
  JoinRoomCommand,
  MarkReadCommand,
  RegisterCommand,
  SendCommand,
  SetRoomPreferenceCommand,
  UpdateRoomCommand,
  UploadCommand,
} from "@parley/protocol";

/**
 * The `since` of each command of 0.1.0. These numbers must stay, because logs hold them, and every
 * program refuses a command with an unexpected one.
 */
export const VERSIONS_0_1_0 = {
  createRoom: 1,
  createSession: 1,
  delete: 1,
  deleteAccount: 1,
  deleteRoom: 1,
  endSession: 1,
  inviteMember: 1,
  leaveRoom: 1,
  openDirect: 1,
  raiseStateVersion: 1,
  removeMember: 1,
  setPassword: 1,
  setRole: 1,
  updateProfile: 1,
  edit: 2,
  react: 3,
  pin: 4,
  setRegistration: 6,
  followThread: 7,
  createInvite: 8,
  revokeInvite: 8,
  createPasswordLink: 9,
  usePasswordLink: 9,
  block: 10,
  setReadReceipts: 12,
  muteMember: 13,

  joinRoom: ({ inviteHash }: JoinRoomCommand) => (inviteHash.length > 0 ? 8 : 1),
  markRead: ({ threadRootSeq }: MarkReadCommand) => (threadRootSeq > 0 ? 7 : 1),
  register({ inviteHash, inviteOnlyByDefault }: RegisterCommand) {
    if (inviteHash.length > 0) return 8;
    return inviteOnlyByDefault ? 6 : 1;
  },
  send({ clientFileIds, threadRootSeq, mentionIds, mentionsRoom }: SendCommand) {
    if (clientFileIds.length > 0) return 14;
    if (threadRootSeq > 0) return 7;
    return mentionIds.length > 0 || mentionsRoom ? 5 : 1;
  },
  setRoomPreference: ({ markedSeq }: SetRoomPreferenceCommand) =>
    markedSeq === undefined ? 11 : 19,
  updateRoom({ clearTopic, history }: UpdateRoomCommand) {
    if (clearTopic) return 18;
    return history === 0 ? 1 : 17;
  },
  upload: ({ preview }: UploadCommand) => (preview.length > 0 ? 15 : 14),
} as const;
