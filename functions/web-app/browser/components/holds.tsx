import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { HeldEnvironment } from '../../model/hosted.ts';
import { useQuery } from '../lib/api.ts';
import { useAct } from '../lib/session.ts';
import { Confirmation } from './confirmation.tsx';
import { Loaded } from './feedback.tsx';
import { Panel } from './layout.tsx';
import { Prose } from './text.tsx';

/** Sets and lifts holds in an installation's console. */
export const Holds = (): VNode => (
  <Panel title="Holds">
    <Loaded result={useQuery('holds', {}, () => 30_000)}>
      {(environments) => (
        <ul class="rows">
          {environments.map((environment) => (
            <Environment key={environment.name} {...environment} />
          ))}
        </ul>
      )}
    </Loaded>
  </Panel>
);

function Environment({ name: environment, state, holds, refusal }: HeldEnvironment): VNode {
  const act = useAct();
  const [asked, setAsked] = useState<'hold' | HeldEnvironment['holds'][number]>();
  const close = (): void => setAsked(undefined);
  return (
    <li class="stack tight">
      <div class="inline">
        <strong class="grow">{environment}</strong>
        <span class={`badge ${holds.length > 0 ? 'bad' : 'neutral'}`}>{state}</span>
        {!refusal && (
          <button type="button" aria-label={`Hold ${environment}`} onClick={() => setAsked('hold')}>
            Hold
          </button>
        )}
      </div>
      {holds.map((hold) => (
        <div key={hold.id} class="inline">
          <Prose class="grow" text={hold.text} />
          {!refusal && (
            <button type="button" onClick={() => setAsked(hold)}>
              Lift hold
            </button>
          )}
        </div>
      ))}
      {refusal && <Prose class="muted" text={refusal} />}
      {asked === 'hold' && (
        <Confirmation
          title={`Hold ${environment}?`}
          action="Set hold"
          reason="required"
          onConfirm={(reason) => act(`Holding ${environment}…`, 'hold', { environment }, reason)}
          onClose={close}
        >
          <p>Releases there, and in the protected environments after it, then need a new approval.</p>
        </Confirmation>
      )}
      {typeof asked === 'object' && (
        <Confirmation
          title={`Lift this hold on ${environment}?`}
          action="Vote to lift it"
          onConfirm={() => act('Recording your vote…', 'unhold', { environment, hold: asked.id })}
          onClose={close}
        >
          <Prose text={asked.text} />
        </Confirmation>
      )}
    </li>
  );
}
