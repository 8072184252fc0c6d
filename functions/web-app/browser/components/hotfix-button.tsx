import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { useAct } from '../lib/session.ts';
import { Confirmation } from './confirmation.tsx';

/** @param skips what the run no longer waits for, such as `the release window`. */
export function HotfixButton({ run, skips }: { run: string; skips: string }): VNode {
  const act = useAct();
  const [isAsking, setAsking] = useState(false);
  async function hotfix(reason: string): Promise<void> {
    const started = await act('Recording the hotfix…', 'hotfix', { run }, reason);
    if (started?.run) location.hash = `#/runs/${started.run}`;
  }
  return (
    <>
      <button type="button" onClick={() => setAsking(true)}>
        Hotfix
      </button>
      {isAsking && (
        <Confirmation
          title="Release this run as a hotfix?"
          action="Record hotfix"
          reason="required"
          onConfirm={hotfix}
          onClose={() => setAsking(false)}
        >
          <p>It skips {skips}, and no approval. The receipt shows your name and reason.</p>
        </Confirmation>
      )}
    </>
  );
}
