FROM python:3.13-slim
RUN pip install --no-cache-dir psycopg2-binary
COPY app.py /app.py
USER nobody
CMD ["python", "/app.py"]
