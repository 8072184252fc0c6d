import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { RunView } from '../../model/views.ts';
import { useAct } from '../lib/session.ts';
import { Confirmation } from './confirmation.tsx';

/** Asks for confirmation, starts the rollback and opens its run. */
export function RollbackButton({ run, label, title, text }: NonNullable<RunView['rollback']> & { run: string }): VNode {
  const act = useAct();
  const [isAsking, setAsking] = useState(false);
  const [isBusy, setBusy] = useState(false);
  async function rollBack(): Promise<void> {
    setBusy(true);
    const started = await act('Starting the rollback…', 'rollback', { run });
    setBusy(false);
    if (started?.run) location.hash = `#/runs/${started.run}`;
  }
  return (
    <>
      <button type="button" disabled={isBusy} onClick={() => setAsking(true)}>
        {label}
      </button>
      {isAsking && (
        <Confirmation title={title} action="Start rollback" onConfirm={rollBack} onClose={() => setAsking(false)}>
          <p>{text}</p>
        </Confirmation>
      )}
    </>
  );
}
