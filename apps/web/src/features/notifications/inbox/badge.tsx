import { shownCount, useInbox } from "./state.ts";
import { t } from "./texts.ts";

/** Reactions alone make a dot. */
export function Badge() {
  const { badge: count, hasReactions } = useInbox();
  if (count === 0 && !hasReactions) return null;
  return (
    <span className={count > 0 ? "badge mention" : "badge"}>
      {shownCount(count) || <span aria-hidden="true">•</span>}
      <span className="sr-only"> {t("inbox.unreadWord")}</span>
    </span>
  );
}
