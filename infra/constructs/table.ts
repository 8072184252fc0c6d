import { RemovalPolicy } from 'aws-cdk-lib';
import { AttributeType, BillingMode, ProjectionType, Table } from 'aws-cdk-lib/aws-dynamodb';
import { Construct } from 'constructs';

/**
 * The single DynamoDB table. TTL is used only for garbage collection. The table is always retained, because the ledger records which resources
 * Lockkeeper manages. That includes a failed first deployment, whose rollback would get stuck on deletion protection.
 * Both indexes are sparse. The sweep queries `due`, and listings query `repo`.
 */
export class LockkeeperTable extends Construct {
  readonly table: Table;

  constructor(scope: Construct, id: string) {
    super(scope, id);
    this.table = new Table(this, 'Table', {
      partitionKey: string('pk'),
      sortKey: string('sk'),
      billingMode: BillingMode.PAY_PER_REQUEST,
      pointInTimeRecoverySpecification: { pointInTimeRecoveryEnabled: true },
      timeToLiveAttribute: 'ttl',
      deletionProtection: true,
      removalPolicy: RemovalPolicy.RETAIN,
    });
    const addIndex = (indexName: string, partition: string, sort: string): void =>
      this.table.addGlobalSecondaryIndex({
        indexName,
        partitionKey: string(partition),
        sortKey: string(sort),
        projectionType: ProjectionType.ALL,
      });
    addIndex('due', 'status', 'since');
    addIndex('repo', 'repo', 'order');
  }
}

const string = (name: string): { name: string; type: AttributeType } => ({ name, type: AttributeType.STRING });
