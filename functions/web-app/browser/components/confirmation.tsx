import type { ComponentChildren, VNode } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';

interface ConfirmationProps {
  readonly title: string;
  /** The label of the button that confirms. */
  readonly action: string;
  readonly reason?: 'required' | 'optional' | undefined;
  readonly onConfirm: (reason: string) => void;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** A modal dialog. It is open while it is rendered. */
export function Confirmation({ title, action, reason, onConfirm, onClose, children }: ConfirmationProps): VNode {
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  function confirm(): void {
    if (field.current?.reportValidity() === false) return;
    const text = field.current?.value ?? '';
    dialog.current?.close();
    onConfirm(text);
  }
  function confirmOnEnter(event: KeyboardEvent): void {
    if (event.key !== 'Enter' || event.isComposing) return;
    // Otherwise the key also presses the button that gets the focus back.
    event.preventDefault();
    confirm();
  }
  return (
    <dialog ref={dialog} class="panel" aria-labelledby={id} onClose={onClose}>
      <div class="stack">
        <h2 id={id}>{title}</h2>
        {children}
        {reason && (
          <label class="field">
            {reason === 'required' ? 'Reason' : 'Reason (optional)'}
            <input
              ref={field}
              type="text"
              maxLength={500}
              required={reason === 'required'}
              onKeyDown={confirmOnEnter}
            />
          </label>
        )}
        <div class="inline end">
          <button type="button" onClick={() => dialog.current?.close()}>
            Close
          </button>
          <button type="button" class="primary" onClick={confirm}>
            {action}
          </button>
        </div>
      </div>
    </dialog>
  );
}
