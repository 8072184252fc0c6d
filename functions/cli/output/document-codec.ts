import { codec, type Stored } from '../../../shared/json/codec.ts';
import { planStaleCodec } from '../../../shared/model/run/report-codec.ts';
import { receiptCodec } from '../../../shared/store/receipts/codec.ts';

const fields = {
  receipt: receiptCodec,
  stops: planStaleCodec,
  toolOutput: 'words',
  approvalRequests: 'questions',
  changedAnnotations: 'told',
};

/** The keys of `--json`, MCP results and the Action's `json` output. `plans` holds one document per plan. */
export const documentCodec = codec<Stored>({ ...fields, plans: codec<Stored>(fields) });
