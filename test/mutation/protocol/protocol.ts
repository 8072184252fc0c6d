import { additionalMutants } from './additional.ts';
import { decisions } from './decisions.ts';
import { jobsAndPhases } from './jobs-and-phases.ts';
import { leaseAndLedger } from './lease-and-ledger.ts';
import type { ProtocolMutant } from './mutant.ts';

/** One mutant for each core safeguard of the protocol. */
export const coreMutants: readonly ProtocolMutant[] = [...leaseAndLedger, ...jobsAndPhases, ...decisions];

export const protocolMutants: readonly ProtocolMutant[] = [...coreMutants, ...additionalMutants];
