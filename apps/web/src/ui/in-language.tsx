// Draws the page again when its language changes. All that is open or typed stays.
import { createContext, type FC, memo as plainMemo, type ReactNode, use } from "react";
import { shownLanguage } from "../chat/language.ts";
import { useStore } from "./hooks.ts";

const LanguageContext = createContext("en");

export function InLanguage({ View }: { readonly View: FC }) {
  return (
    <LanguageContext value={useStore(shownLanguage)}>
      <View />
    </LanguageContext>
  );
}

/** For the dependencies of what holds texts, or is sorted by names. */
export const useLanguage = (): string => use(LanguageContext);

/** React's own would keep a part in the earlier language. */
export function memo<Props extends object>(
  draw: (props: Props) => ReactNode,
  areAlike?: (one: Props, other: Props) => boolean,
) {
  return plainMemo((props: Props) => {
    useLanguage();
    return draw(props);
  }, areAlike);
}
