import type { VNode } from 'preact';
import { useContext, useRef, useState } from 'preact/hooks';
import type { RunView } from '../../model/views.ts';
import { post } from '../lib/api.ts';
import { Announce } from '../lib/session.ts';

/** Asks for confirmation, starts the rollback and opens its run. */
export function RollbackButton({ run, label, title, text }: NonNullable<RunView['rollback']> & { run: string }): VNode {
  const announce = useContext(Announce);
  const dialog = useRef<HTMLDialogElement>(null);
  const [isBusy, setBusy] = useState(false);
  async function rollBack(): Promise<void> {
    dialog.current?.close();
    setBusy(true);
    announce({ text: 'Starting the rollback…', tone: 'info' });
    const { data, problem } = await post('rollback', { run });
    setBusy(false);
    announce(data ?? { text: `${problem?.message} ${problem?.hint ?? ''}`, tone: 'bad' });
    if (data) location.hash = `#/runs/${data.run}`;
  }
  return (
    <>
      <button type="button" disabled={isBusy} onClick={() => dialog.current?.showModal()}>
        {label}
      </button>
      <dialog ref={dialog} class="panel" aria-labelledby="rollback">
        <div class="stack">
          <h2 id="rollback">{title}</h2>
          <p>{text}</p>
          <div class="inline end">
            <button type="button" onClick={() => dialog.current?.close()}>
              Cancel
            </button>
            <button type="button" class="primary" onClick={rollBack}>
              Start rollback
            </button>
          </div>
        </div>
      </dialog>
    </>
  );
}
