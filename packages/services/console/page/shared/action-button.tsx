/**
 * A button that opens a confirmation dialog. The dialog describes the action's effect. The page makes all its changes
 * through this button.
 */

import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { events, isInDoubt, type RequestError, toRequestError } from './api.ts';
import { ClusterName } from './cluster-name.tsx';
import { type Comparison, Difference } from './difference.tsx';
import { type Values, valuesOf } from './fields.tsx';
import { useIsWritable } from './session.ts';
import { Alert } from './states.tsx';
import { notify } from './toast.tsx';

const DOUBT = 'The change may have been made anyway. It may also still happen. Look before you repeat it.';

interface ActionButtonProps {
  /** The text of the button that opens the dialog. */
  readonly label: string;
  readonly title: string;
  /** The text of the dialog's confirm button. Default: `label`. */
  readonly confirm?: string;
  readonly effect: ComponentChildren;
  readonly look?: 'primary' | 'danger';
  readonly isWide?: boolean;
  /** Whether the user's ACLs allow the action. If not, the button is hidden. Default: true. */
  readonly isAllowed?: boolean;
  /**
   * Why the action is impossible right now. The dialog then shows this instead of `effect`, and cannot be confirmed.
   */
  readonly blockedReason?: string | undefined;
  /** The form fields of the dialog. */
  readonly children?: ComponentChildren;
  /** Returns the state before and after the action, whose difference the dialog shows. It may throw for bad entries. */
  readonly diff?: ((values: Values) => Comparison) | undefined;
  /**
   * Performs the action, and resolves with the sentence to show as a notification. `signal` is aborted when the dialog
   * closes.
   */
  run(values: Values, signal: AbortSignal): Promise<string>;
}

export function ActionButton(props: ActionButtonProps) {
  const [isOpen, setOpen] = useState(false);
  const isOffered = useIsWritable() && props.isAllowed !== false;
  return (
    <>
      {isOffered && (
        <button type="button" class={props.look} aria-haspopup="dialog" onClick={() => setOpen(true)}>
          {props.label}
        </button>
      )}
      {isOpen && <Dialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function Dialog({ onClose, ...props }: ActionButtonProps & { onClose(): void }) {
  const { title, effect, blockedReason, look, children } = props;
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  const [closed] = useState(() => new AbortController());
  const [state, setState] = useState<{ isBusy?: boolean; failure?: RequestError }>({});
  useLayoutEffect(() => {
    dialog.current!.showModal();
    return () => closed.abort();
  }, []);

  const submit = async (form: HTMLFormElement): Promise<void> => {
    setState({ isBusy: true });
    try {
      notify(await props.run(valuesOf(form), closed.signal));
      dialog.current?.close();
      events.dispatchEvent(new Event('change'));
    } catch (error) {
      const failure = toRequestError(error);
      if (closed.signal.aborted) notify(isInDoubt(failure) ? `${failure.message} ${DOUBT}` : failure.message);
      else setState({ failure });
    }
  };

  const isDoubtful = state.failure !== undefined && isInDoubt(state.failure);
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    if (!state.isBusy) void submit(event.currentTarget as HTMLFormElement);
  };

  return (
    <dialog
      ref={dialog}
      class={props.isWide ? 'wide' : undefined}
      aria-labelledby={id}
      aria-describedby={`${id}-effect`}
      onClose={onClose}
    >
      <form onSubmit={onSubmit}>
        <ClusterName />
        <h2 id={id}>{title}</h2>
        <p id={`${id}-effect`}>{blockedReason ?? effect}</p>
        {children && blockedReason === undefined && <div class="stack fields">{children}</div>}
        {props.diff && blockedReason === undefined && <Changes diff={props.diff} />}
        {state.failure && <Alert failure={state.failure} />}
        {isDoubtful && <strong class="warning-text">{DOUBT}</strong>}
        <div class="actions">
          <button type="button" onClick={() => dialog.current!.close()}>
            {state.isBusy || isDoubtful ? 'Close' : 'Cancel'}
          </button>
          <button
            type="submit"
            class={`primary ${look ?? ''}`}
            disabled={blockedReason !== undefined}
            aria-busy={state.isBusy ?? false}
          >
            {isDoubtful ? 'Repeat anyway' : (props.confirm ?? props.label)}
          </button>
        </div>
      </form>
    </dialog>
  );
}

/** Follows the entries of the form that contains it. */
function Changes({ diff }: { diff(values: Values): Comparison }) {
  const section = useRef<HTMLElement>(null);
  const [values, setValues] = useState<Values>();
  useLayoutEffect(() => {
    const form = section.current!.closest('form')!;
    const update = () => setValues(valuesOf(form));
    // Fields also appear without any input, such as when their definitions have loaded.
    const observer = new MutationObserver(update);
    for (const fields of form.querySelectorAll('.fields')) observer.observe(fields, { childList: true, subtree: true });
    form.addEventListener('input', update);
    update();
    return () => observer.disconnect();
  }, []);

  const content = () => {
    try {
      const texts = diff(values!);
      return texts.before === texts.after ? <small>Nothing changes.</small> : <Difference {...texts} isBrief />;
    } catch (error) {
      return <small>{(error as Error).message}</small>;
    }
  };
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: The keyboard must be able to scroll a long difference.
    <section ref={section} class="changes" aria-label="Changes" tabIndex={0}>
      {values && content()}
    </section>
  );
}
