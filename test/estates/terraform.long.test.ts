import { join } from 'node:path';
import { describe, it } from 'vitest';
import { createSandbox } from '../support/paste.ts';
import { canFollow, Guide } from './guide.ts';

describe.skipIf(!canFollow('terraform'))('real Terraform', () => {
  it('does what its guide shows and states', { timeout: 600_000 }, async () => {
    const guide = await Guide.open('terraform', await createSandbox());
    await guide.followUntil('kill $(jobs -p)');

    // The lock of a killed run can be forced open. The provisioner kills Terraform, which is its parent.
    await guide.run(
      `rm shop.tf
      sed -i 's/command = .*/command = "kill -KILL $PPID"/' main.tf
      (tf apply -auto-approve; true) >/dev/null 2>&1
      id=$(tf plan 2>&1 | sed -n 's/^ *ID: *//p')
      CONSUL_HTTP_TOKEN=$terraform_token terraform force-unlock -force -no-color "$id" | grep unlocked!
      until tf plan 2>/dev/null | grep Plan:; do sleep 0.5; done\n`,
      'Terraform state has been successfully unlocked!\nPlan: 1 to add, …',
    );

    // The page's policy covers a workspace, and a state that is split into several keys.
    await guide.run(
      `sed -i '/^resource/,$d' main.tf
      head -c 700000 /dev/zero | tr '\\0' x >large
      echo 'output "large" { value = file("large") }' >large.tf
      CONSUL_HTTP_TOKEN=$terraform_token terraform workspace new large >/dev/null
      tf apply -auto-approve >/dev/null
      lictor kv get terraform/shop-env:large | jq '.chunks | length'
      CONSUL_HTTP_TOKEN=$terraform_token terraform output -raw large | cmp - large\n`,
      '2',
    );

    // The other resources are created, read back without a difference, and destroyed.
    await guide.run(
      `mkdir resources && cd resources && cp '${join(import.meta.dirname, 'resources.tf')}' .
      terraform init >/dev/null
      terraform apply -auto-approve -no-color | grep complete!
      terraform plan -no-color | grep 'No changes'
      terraform destroy -auto-approve -no-color | grep complete!
      cd ..\n`,
      `Apply complete! Resources: 7 added, 0 changed, 0 destroyed.
      No changes. Your infrastructure matches the configuration.
      Destroy complete! Resources: 7 destroyed.`,
    );
    await guide.finish();
  });
});
