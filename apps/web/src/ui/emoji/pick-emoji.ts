import { type ComponentProps, createElement } from "react";
import { EmojiPopover } from "./emoji-popover.tsx";

type Props = Omit<ComponentProps<typeof EmojiPopover>, "label"> & { readonly title: string };

export const PickEmoji = (props: Props) =>
  createElement(EmojiPopover, { ...props, label: props.title });
