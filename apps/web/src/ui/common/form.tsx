import { LIMITS } from "@parley/client/browser";
import { type ComponentProps, type PropsWithChildren, type SubmitEvent, useId } from "react";

interface FormProps extends PropsWithChildren {
  readonly className?: string;
  /** `value` reads a field by name. A missing field or an unchecked box is empty. */
  readonly onSubmit: (value: (name: string) => string, form: HTMLFormElement) => unknown;
}

export type Submit = FormProps["onSubmit"];

export function Form({ onSubmit, ...rest }: FormProps) {
  const submit = (event: SubmitEvent<HTMLFormElement>) => {
    event.preventDefault();
    const data = new FormData(event.currentTarget);
    onSubmit((name) => String(data.get(name) ?? ""), event.currentTarget);
  };
  return <form {...rest} onSubmit={submit} />;
}

type FieldProps = ComponentProps<"input"> & { readonly label: string };

export function Field({ label, ...rest }: FieldProps) {
  const id = useId();
  return (
    <>
      <label htmlFor={id}>{label}</label>
      <input id={id} autoComplete="off" {...rest} />
    </>
  );
}

export function PasswordField({ isNew, ...rest }: FieldProps & { readonly isNew?: boolean }) {
  return (
    <Field
      name="password"
      type="password"
      required
      autoComplete={isNew ? "new-password" : "current-password"}
      minLength={isNew ? LIMITS.passwordBytesMin : undefined}
      maxLength={LIMITS.passwordBytesMax}
      {...rest}
    />
  );
}

export function Checkbox({ label, ...rest }: FieldProps) {
  return (
    <label className="check">
      <input type="checkbox" {...rest} /> {label}
    </label>
  );
}

export function LinkField({ label, link }: { readonly label: string; readonly link: string }) {
  return <input readOnly value={link} aria-label={label} onFocus={(e) => e.target.select()} />;
}

interface SelectProps<Value> {
  readonly label: string;
  readonly value: Value;
  readonly options: readonly (readonly [value: Value, text: string])[];
  readonly onChange: (value: NoInfer<Value>) => unknown;
}

export function Select<Value extends string | number>(props: SelectProps<Value> & { id?: string }) {
  const { id, label, value, options, onChange } = props;
  return (
    <select
      id={id}
      aria-label={label}
      value={value}
      onChange={({ target }) => onChange(options[target.selectedIndex]?.[0] ?? value)}
    >
      {options.map(([one, text]) => (
        <option key={one} value={one}>
          {text}
        </option>
      ))}
    </select>
  );
}

/** A `Select` on its own line, with a visible label. */
export function Choice<Value extends string | number>(props: SelectProps<Value>) {
  const id = useId();
  return (
    <div className="line">
      <label htmlFor={id}>{props.label}</label> <Select id={id} {...props} />
    </div>
  );
}
