import { randomUUID } from 'node:crypto';
import type { Cloud } from './cloud.ts';
import { type Delivery, deliver } from './github/deliver.ts';
import { recordDelivery } from './github/deliveries.ts';
import { type Webhook, type WebhookInput, type WebhookKind, webhookOf } from './github/webhook.ts';
import type { Edit } from './kit/edit.ts';
import { type EditInput, type EditName, type EditOutput, edits } from './registry/edits.ts';
import type { Provider } from './registry/providers.ts';
import { applySettings, type SettingsInput } from './registry/settings.ts';
import { demoSeed, type SimState } from './registry/state.ts';
import type { RuleInput } from './wire/rule.ts';
import { addRule, dropRules } from './wire/rulebook.ts';

/** In-process controls for tests. The control endpoint exposes them over HTTP. */
export interface Control {
  /** Adds a fault rule and returns its id. @throws ZodError if it is invalid. */
  rule(rule: RuleInput): number;
  /** Removes the given rules, or all, and returns those that never matched. Held requests stay held. */
  clear(ids?: readonly number[]): RuleInput[];
  /** Resumes held requests and returns their count. */
  release(): number;
  /** How many requests are held now. */
  held(): number;
  /** Resolves when at least `count` requests are held. */
  untilHeld(count?: number): Promise<void>;
  set(settings: SettingsInput): void;
  /** Simulates a user action at a provider. @throws ZodError or NotFoundError */
  edit<Name extends EditName>(name: Name, input: EditInput<Name>): EditOutput<Name>;
  /** Builds a webhook from the current state. @throws NotFoundError */
  webhook<Kind extends WebhookKind>(kind: Kind, input: WebhookInput[Kind]): Webhook;
  /** Sends a webhook, signed, and remembers it for `redeliver`. */
  deliver(to: string, hook: Webhook, secret: string, id?: string): Promise<Delivery>;
  /** Resends a webhook with its original id, by default the last one. Undefined if there is none. */
  redeliver(id?: string): Promise<Delivery | undefined>;
  /** Sends a webhook to the address of the previous one. Undefined if none was sent yet. */
  deliverNext(hook: Webhook): Promise<Delivery | undefined>;
  /** Records a failed delivery without sending it, and returns its guid. */
  lose(to: string, hook: Webhook, secret: string): string;
  /** Performs the redeliveries that the App has requested. */
  tellAgain(): Promise<Delivery[]>;
  /** Replaces the state and clears rules, logs and held requests. */
  reset(state?: SimState): void;
}

export function controlOf(cloud: Cloud): Control {
  const sent: { readonly to: string; readonly hook: Webhook; readonly secret: string; readonly id: string }[] = [];
  return {
    rule: (rule) => addRule(cloud.book, rule),
    clear: (ids) => dropRules(cloud.book, ids),
    release: () => cloud.releaseHeld(true),
    held: () => cloud.held.length,
    untilHeld: (count = 1) =>
      new Promise((resolve) => {
        const look = (): void => {
          if (cloud.held.length < count) return;
          cloud.watchers = cloud.watchers.filter((watcher) => watcher !== look);
          resolve();
        };
        cloud.watchers.push(look);
        look();
      }),
    set: (settings) => {
      applySettings(cloud.state, settings);
      cloud.keep();
    },
    edit: (name, input) => {
      const edit: Edit<unknown> = edits[name];
      const output = edit.apply(edit.input.parse(input), cloud.context(name.split('.')[0] as Provider));
      cloud.keep();
      // The name ties input and output together, which the compiler cannot follow through the union of all edits.
      return (output ?? {}) as EditOutput<typeof name>;
    },
    webhook: (kind, input) => {
      const hook = webhookOf(cloud.context('github'), kind, input);
      cloud.keep();
      return hook;
    },
    deliver: async (to, hook, secret, id) => {
      const delivery = await deliver(to, hook, secret, id);
      sent.push({ to, hook, secret, id: delivery.id });
      recordDelivery(cloud.context('github'), hook, delivery.id, delivery.status);
      return delivery;
    },
    async deliverNext(hook) {
      const former = sent.at(-1);
      return former && this.deliver(former.to, hook, former.secret);
    },
    lose: (to, hook, secret) => {
      const id = randomUUID();
      sent.push({ to, hook, secret, id });
      recordDelivery(cloud.context('github'), hook, id, 502);
      cloud.keep();
      return id;
    },
    tellAgain: async () => {
      const { deliveries = [], askedAgain = [] } = cloud.state.github;
      cloud.state.github.askedAgain = [];
      const guids = askedAgain.map((id) => deliveries.find((each) => each.id === id)?.guid);
      const redelivered: Delivery[] = [];
      for (const { to, hook, secret, id } of sent.filter((each) => guids.includes(each.id))) {
        const delivery = await deliver(to, hook, secret, id);
        recordDelivery(cloud.context('github'), hook, id, delivery.status, true);
        redelivered.push(delivery);
      }
      return redelivered;
    },
    redeliver: async (id) => {
      const former = id === undefined ? sent.at(-1) : sent.find((each) => each.id === id);
      return former === undefined ? undefined : deliver(former.to, former.hook, former.secret, former.id);
    },
    reset: (state) => {
      cloud.state = structuredClone(state) ?? demoSeed();
      cloud.forget();
      cloud.keep();
    },
  };
}
