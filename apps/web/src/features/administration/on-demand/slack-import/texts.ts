import { catalogue } from "../../../../text/catalogue.ts";
import { english as shared } from "../../../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "move.title": "Import from Slack",
  "move.about": "Bring your team's people, rooms and messages. You'll see a plan first.",
  "move.how":
    "In Slack, export your workspace's data and download the zip. Parley fetches the files from Slack. To go on with an import that was interrupted, choose the same zip again.",
  "move.choose": "Choose the zip",
  "move.reading": "Reading the export…",
  "move.noZip": "This isn't a zip, or it's cut short. Download it again.",
  "move.inflated": "This zip unpacks to far more than any real export does.",
  "move.retention":
    "Retention would delete old messages as they arrive. Turn it off under Storage until the import is done.",
  "move.people": "People",
  "move.peopleHint":
    "An existing account gets that person's private history. Leave the account empty for a new one.",
  "move.findPeople": "Search the export's people",
  "move.inSlack": "In Slack",
  "move.account": "Account",
  "move.accountOf": "Account for {name}",
  "move.email": "Email address",
  "move.emailOf": "Email address of {name}",
  "move.plan": "Plan",
  "move.why.new": "Gets the new account @{name}",
  "move.why.imported": "Is @{name} since an earlier import",
  "move.why.email": "Is @{name}, who has the same address",
  "move.why.username": "Is @{name}, who has the same username",
  "move.why.map": "Is @{name}, as you chose",
  "move.rooms": "Rooms",
  "move.findRooms": "Search the export's rooms",
  "move.conversations":
    "{count, plural, one {The export also has # direct conversation.} other {The export also has # direct conversations.}}",
  "move.room.new": "New room",
  "move.room.imported": "Here since an earlier import",
  "move.room.merge": "Merge the two rooms",
  "move.room.renameExisting": "Rename the room that's here",
  "move.room.renameImported": "Give the imported room a number",
  "move.taken":
    "{count, plural, one {{name} is here, with # message} other {{name} is here, with # messages}}",
  "move.keepMembers": "Fill private rooms that have members whom this export doesn't list",
  "move.keepMembersHint": "They would read what was said after they left.",
  "move.problems":
    "{count, plural, one {Correct # person's entry first.} other {Correct # people's entries first.}}",
  "move.start": "Start the import",
  "move.running": "Importing. Keep this tab open.",
  "move.progress": "Progress",
  "move.stop": "Stop",
  "move.stopped": "The import has stopped. Nothing is lost: start it again to go on from there.",
  "move.done": "The import is done",
  "move.counts":
    "The export has {people, plural, one {# person} other {# people}}, {rooms, plural, one {# room} other {# rooms}} and {messages, plural, one {# message} other {# messages}}.",
  "move.added": "Messages added: {added}. Updated: {changed}.",
  "move.findRoomsHint":
    "You're only in the rooms that you were in on Slack. Find the others under Rooms.",
  "move.skipped": "Not imported",
  "move.howMany": "Count",
  "move.examples": "Examples",
  "move.after": "After an import",
  "move.waiting":
    "{count, plural, one {# person has never signed in} other {# people have never signed in}}",
  "move.inviteByMail": "They get an email. For those without an address, you download links.",
  "move.inviteByLinks": "You download a link for each of them, which works for 7 days.",
  "move.inviteByProvider": "They need no invitation, and sign in with {provider}.",
  "move.invite": "Invite everybody",
  "move.download": "Download their links",
  "move.invited": "Emails queued: {mails}. Links downloaded: {links}.",
  "move.notInvited": "{name} wasn't invited. {problem}",
  "move.reassign": "Give history to another account",
  "move.reassignHint": "For somebody who got the wrong account, as long as nobody has used it.",
  "move.reassignAction": "Give history",
  "move.reassignWarning":
    "The receiver gets its messages, private rooms and conversations, and is told so. The imported account is deleted.",
  "move.from": "Imported account",
  "move.to": "Receiver",
  "move.reassigned": "@{to} has the history of @{from}.",
  "move.undo": "Undo all imports",
  "move.undoHint": "For a rehearsal. What people wrote here stays.",
  "move.undoAction": "Undo imports",
  "move.undoGoes":
    "This removes {messages, plural, one {# message} other {# messages}} with their reactions, {rooms, plural, one {# room} other {# rooms}} and {accounts, plural, one {# account} other {# accounts}}.",
  "move.undoStays":
    "It keeps {messages, plural, one {# message} other {# messages}} written here, {rooms, plural, one {# room} other {# rooms}} and {accounts, plural, one {# account} other {# accounts}}.",
  "move.undone": "The imports were undone.",
});
