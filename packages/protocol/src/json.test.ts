import { expect, test } from "vitest";
import { toJson } from "./json.ts";

test("a field is an enum because of its type, whatever its name", () => {
  expect(toJson({ role: 1 }, "Room")).toEqual({ role: "ROOM_ROLE_MEMBER" });
  expect(toJson({ role: 1 }, "Member")).toEqual({ role: "MEMBER_ROLE_VOTER" });
  expect(toJson({ role: 1 }, "Account")).toEqual({ role: 1 });
  expect(toJson({ role: 1 })).toEqual({ role: 1 });
});

test("types are followed through lists and oneofs", () => {
  const members = [{ targetRole: 2, lag: 1 }];
  expect(toJson({ members }, "StatusResponse")).toEqual({
    members: [{ target_role: "MEMBER_ROLE_LEARNER", lag: 1 }],
  });
  const event = { $case: "roomRemoved", value: { roomId: 2, reason: 1 } };
  expect(toJson({ revision: 4, event }, "Event")).toEqual({
    revision: 4,
    room_removed: { room_id: 2, reason: "ROOM_REMOVAL_REASON_LEFT" },
  });
});

test("bytes are base64, and an enum's unknown value stays a number", () => {
  expect(toJson({ sha256: Uint8Array.of(251, 255) }, "Attachment")).toEqual({ sha256: "+/8=" });
  expect(toJson({ visibility: 99 }, "Room")).toEqual({ visibility: 99 });
});
