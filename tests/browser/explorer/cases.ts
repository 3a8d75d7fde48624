// Steps that have shown a fault, cut down to what it takes. The last one shows a page that
// reads nothing.

export const CASES: Record<string, string> = {
  "a reply in a conversation's thread is unread": "post direct plain theirs",
  "a thread is for whomever its first message names":
    "post public mention; post public plain named",
  "a reconnection reads no mention that only flashes by":
    "open public; wait 1300; stall; post public mention; burst public 51; online; wait 1300",
  "Escape after an answer from the inbox leaves an older mention unread":
    "post public mention; burst public 40; post public mention; wait 500; row 0 r; type; send; escape",
  "a jump leaves a quote unread":
    "burst public 30; post public quote; burst public 51; open public; jump",
  "a mention stays unread just below where the scrolling stops":
    "burst public 22; post public mention; open public; scroll-short 55; wait 1300",
  "the newest message stays unread below the edge":
    "size 1280 720; burst direct 17; open direct; wait 1300",
  "a mention under the emoji picker stays unread":
    "size 390 780; open public; burst public 16; picker; post public mention; wait 1300",
  "a mention stays unread while its last words are cut off":
    "view later; post public minutes; open public; wait 3500",
  "the edit of a deleted message is not sent as a new one":
    "open public; edit; delete public mine; wait 1300; send",
  "a name that is picked in a quotation is a mention": "open public; pick quotation; send",
  "a reply to a message that was deleted meanwhile is still to see":
    "open public; thread theirs; offline; type; send; view inbox; delete public theirs; online",
  "a message that waits for its file is no draft in a second tab":
    "open public; offline; attach; type; send; tab; send; online",
  "a draft outlasts a removal": "open private; type; remove private",
  "closing a thread keeps the focus": "post public plain mine; row 0 Enter; close-thread",
  "closing a panel keeps the focus, also if its button is hidden by then":
    "size 1440 900; open public; members; size 390 780; escape",
  "a row that takes the inbox's place keeps the focus":
    "size 390 780; post group plain mine; view inbox; row 0 Enter",
  "what is in plain view becomes read":
    "open direct; away beside; burst direct 3; post direct mention; wait 1300; look",
};
