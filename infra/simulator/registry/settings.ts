import { z } from 'zod';
import { type Modules, moduleOf, type Provider, providers } from './providers.ts';
import type { SimState } from './state.ts';

type Configurable = { [Name in Provider]: Modules[Name] extends { settings: object } ? Name : never }[Provider];
type Some<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

/** Provider behavior settings. Omitted keys are unchanged. */
export type SettingsInput = Some<{ [Name in Configurable]: Some<SimState[Name]['settings']> }>;

const configurable = providers.filter((provider): provider is Configurable => 'settings' in moduleOf(provider));
const each = <T>(value: (provider: Provider) => T) =>
  Object.fromEntries(configurable.map((provider) => [provider, value(provider)]));

export const settingsSchema = z.strictObject(
  each((provider) => moduleOf(provider).settings?.partial().optional()),
) as z.ZodType<SettingsInput, SettingsInput>;

/** The settings for `--sim`. */
export const permissiveSettings: SettingsInput = each((provider) => moduleOf(provider).permissive);

export function applySettings(state: SimState, input: SettingsInput): void {
  const given = settingsSchema.parse(input);
  for (const provider of configurable) {
    const changes = Object.entries(given[provider] ?? {}).filter(([, value]) => value !== undefined);
    Object.assign(state[provider].settings, Object.fromEntries(changes));
  }
}
