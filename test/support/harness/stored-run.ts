import assert from 'node:assert';
import type { Stored } from '../../../shared/json/codec.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';

/** Decodes a run item that the test knows to exist. */
export const storedRun = (item: Stored | undefined) => decodeRun(item ?? assert.fail('The run does not exist.'));

export const approvalRequestOf = (run: Run) => run.approval.request ?? assert.fail('The run requested no approval.');
