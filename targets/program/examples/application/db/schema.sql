CREATE TABLE products (name text);
CREATE TABLE orders (id serial PRIMARY KEY, item bigint, status text DEFAULT 'new');
CREATE TABLE shipments (order_id int);

CREATE INDEX ON orders (status);
INSERT INTO products VALUES ('anchor'), ('compass'), ('life jacket');
