// Options that the arrow keys move through while the focus stays in a text field.
import { type ComponentProps, type KeyboardEvent, type ReactNode, useId, useState } from "react";
import { arrowStep, isComposing } from "./keyboard.ts";

/** At -1, no option is highlighted. */
export function useListbox<Item>(items: readonly Item[], initial = 0) {
  const id = useId();
  const [wanted, setAt] = useState(initial);
  const at = wanted < items.length ? wanted : 0;
  const active = items[at];
  /** Returns whether it used the key. */
  const onArrow = (event: KeyboardEvent): boolean => {
    if (arrowStep(event) === 0 || items.length === 0) return false;
    event.preventDefault();
    const next = (Math.max(-1, at + arrowStep(event)) + items.length) % items.length;
    setAt(next);
    document.getElementById(`${id}-${next}`)?.scrollIntoView({ block: "nearest" });
    return true;
  };
  const aria = { "aria-controls": id, "aria-activedescendant": active ? `${id}-${at}` : undefined };
  return { id, items, at, active, aria, onArrow, reset: (to = 0) => setAt(to) };
}

interface ListboxProps<Item> {
  readonly list: ReturnType<typeof useListbox<Item>>;
  readonly label: string;
  readonly className: string;
  readonly onPick: (item: Item) => void;
  readonly children: (item: Item) => ReactNode;
}

export function Listbox<Item>({ list, label, className, onPick, children }: ListboxProps<Item>) {
  return (
    <div className={className} role="listbox" id={list.id} aria-label={label}>
      {list.items.map((item, at) => {
        const id = `${list.id}-${at}`;
        const option = { id, role: "option", "aria-selected": at === list.at };
        return (
          // biome-ignore lint/a11y: the field keeps the focus and handles the keys
          <div key={id} className="pick" {...option} onClick={() => onPick(item)}>
            {children(item)}
          </div>
        );
      })}
    </div>
  );
}

interface ComboboxProps extends Omit<ComponentProps<"input">, "list"> {
  readonly list: ReturnType<typeof useListbox<unknown>>;
  readonly onText: (text: string) => void;
  readonly onEnter: () => void;
}

export function Combobox({ list, onText, onEnter, ...rest }: ComboboxProps) {
  const onKeyDown = (event: KeyboardEvent) => {
    if (isComposing(event) || list.onArrow(event) || event.key !== "Enter") return;
    event.preventDefault();
    onEnter();
  };
  const onChange: ComboboxProps["onChange"] = ({ target }) => {
    list.reset();
    onText(target.value);
  };
  const own = { onKeyDown, onChange, role: "combobox", "aria-expanded": true, ...list.aria };
  return <input autoComplete="off" data-first-focus {...own} {...rest} />;
}
