CREATE TABLE payments (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  order_id text NOT NULL,
  idempotency_key text UNIQUE,
  paid_at timestamptz NOT NULL DEFAULT now()
);
