FROM python:3.11
WORKDIR /app
COPY requirements.txt .
RUN python3 -c "import redis" || pip install -r requirements.txt
COPY . .
