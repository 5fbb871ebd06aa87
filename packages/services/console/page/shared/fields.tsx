/** Form fields. They are uncontrolled inputs: each keeps its own value, and the form reads the values on submit. */
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect } from 'preact/hooks';

/** The values of a form, by field name. An empty field has an empty string. */
export type Values = Readonly<Record<string, string>>;

export const valuesOf = (form: HTMLFormElement): Values => Object.fromEntries(new FormData(form)) as Values;

export const numberOf = (text: string | undefined): number | undefined => (text ? Number(text) : undefined);

interface FieldProps {
  readonly label: string;
  readonly name: string;
  readonly initial?: string | number | undefined;
  readonly hint?: ComponentChildren;
  readonly error?: string | undefined;
  readonly placeholder?: string | undefined;
  readonly isRequired?: boolean | undefined;
  readonly type?: 'text' | 'number' | 'password' | 'datetime-local' | 'lines';
  readonly min?: number | undefined;
  readonly autocomplete?: 'username' | 'current-password';
  /** Renders the field as a select. Pass a map from values to labels, or a list of values that are their own labels. */
  readonly options?: Values | readonly string[] | undefined;
  onInput?(value: string): void;
}

export function Field(props: FieldProps) {
  const { label, name, hint, error, placeholder, options, type = 'text', min } = props;
  // Browsers ignore `autocomplete="off"` on password fields, and would fill in the user's console password.
  const { autocomplete = type === 'password' ? 'new-password' : 'off' } = props;
  const id = useId();
  const initial = String(props.initial ?? '');

  // Update the input when `initial` changes. That happens if the field's value comes from the URL and the user
  // navigates back.
  useLayoutEffect(() => {
    const element = document.getElementById(id) as HTMLInputElement;
    if (options === undefined || props.initial !== undefined) element.value = initial;
  }, [initial]);

  const common = {
    id,
    name,
    required: props.isRequired ?? false,
    'aria-describedby': hint || error ? `${id}-hint` : undefined,
    'aria-invalid': Boolean(error),
    onInput: ({ currentTarget }: Event) => props.onInput?.((currentTarget as HTMLInputElement).value),
  };
  const typed = { ...common, placeholder, spellcheck: false };
  const step = type === 'datetime-local' ? 1 : undefined;
  const pairs = Array.isArray(options) ? options.map((value) => [value, value]) : Object.entries(options ?? {});

  return (
    <div class={`field field-${name}`}>
      <label for={id}>{label}</label>
      {options ? (
        <select {...common}>
          {pairs.map(([value, text]) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      ) : type === 'lines' ? (
        <textarea {...typed} rows={3} />
      ) : (
        <input {...typed} type={type as 'text'} min={min} step={step} autocomplete={autocomplete} />
      )}
      {(hint || error) && (
        <small id={`${id}-hint`}>
          {error && <strong>{error} </strong>}
          {hint}
        </small>
      )}
    </div>
  );
}

/** Parses `name=value` lines into pairs, in their order. A line without `=` has the value null. */
export const parsePairs = (text = ''): [string, string | null][] =>
  text
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const at = line.indexOf('=');
      return at < 0 ? [line.trim(), null] : [line.slice(0, at).trim(), line.slice(at + 1)];
    });

/**
 * Parses `name=value` lines into an object.
 *
 * @throws Error if a line has no `=`.
 */
export function parseSettings(text: string | undefined): Values {
  const pairs = parsePairs(text).map(([name, value]) => {
    if (value === null) throw new Error(`The line "${name}" has no value. Write it as name=value.`);
    return [name, value.trim()];
  });
  return Object.fromEntries(pairs);
}
