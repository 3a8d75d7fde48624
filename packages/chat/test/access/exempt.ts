/** The operations that are no step of the stories, by the reason. */
export const EXEMPT: Readonly<Record<string, string>> = {
  "Other steps or the tries call it.": `
    history findImported getRegistration confirmDevice setScimToken setRegistration listApps`,
  "It only reads, and service/access.test.ts holds it to its row of permissions.": `
    getAccount getPeople listAccounts listActivity listThreads listCommands listAudit getAvatar
    listBlocked listBots getOwnPerson listPeople listPublicRooms getOverview listCredentials
    reviewAccess findMessageAt listEmoji getEmoji exportPeople exportRooms exportMessages
    getFileLink listFiles download listInvites listLater getLinkPreviews listMembers suggestPeople
    checkMentions getNotifications listPins getProfileDetails getPush getRetention previewRetention
    previewUndoImports listLegalHolds listRoomEvents listRooms listSaved listSeen
    search getSidebar listDrafts listSessions beginSignOn
    testSignOn getTeam thread unread listUserGroups listUserGroupMembers`,
  "It changes only what the caller's own account shows or prefers.": `
    updateProfile markActivityRead setAvatar block setDigest setNotifications setRoomNotifications
    setRoomPreference setReadReceipts setProfileDetails saveMessage updateSidebar closeConversation
    setStatus setAway followThread markThreadUnread markRead markSeen saveDraft saveSection
    deleteSection
    addReminder rescheduleLater removeLater`,
  "It writes content under the rules of a send, or opens a conversation as `openDirect` does.": `
    edit delete react pin post updatePost postEphemeral runCommand click upload beginUpload
    uploadPiece cancelUpload scheduleMessage editScheduled sendScheduled
    removeLinkPreviews openGroup`,
  "It is a setting that lets nobody in, or only into public rooms.": `
    addEmoji removeEmoji setAccountFileQuota setFileQuota setLinkPreviews testMail muteMember
    setPinning setRoomRules saveUserGroup deleteUserGroup createPushKey`,
  "It only takes a way in away, or makes it harder.": `
    revokeInvite revokeSession addSecondFactor`,
  "It needs a code from the factor that it removes; see features/identity/second-factor.test.ts.": `
    removeSecondFactor`,
  "It gives content to a sign-in, and ends with that.": `
    setPush beginExport endExport`,
  "Only the owner, who is trusted, may call it.": `
    importRoom importMembers importMessages importFollowers reassignImported undoImports`,
  "It decides what is erased, which packages/node/src/retention-job.test.ts checks (P15).": `
    setRetention`,
};
